package argo

import "github.com/pullpace/pace/pacer/intake"

// QuestionTTL is how long Pace remembers a question after it was last asked, unless its AnalysisRun ends sooner.
//
// Deprecated: Use [intake.QuestionTTL].
const QuestionTTL = intake.QuestionTTL
