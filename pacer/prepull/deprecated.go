package prepull

// NotRun is the command of the pre-pull containers that earlier versions created.
//
// Deprecated: Pace no longer uses this command. To recognise a pre-pull pod, use kube.OnlyPulls.
const NotRun = "/dev/null/not-run"
