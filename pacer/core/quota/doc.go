// Package quota keeps the ledger of one account. From the rate limit that the registry reports in its headers, and from
// the pulls that it is told about, a [Ledger] tells how much quota each class of work may spend now.
//
// A Ledger has parts, each with its own data. No part refers to the Ledger:
//
//   - probeResults: what probes have reported, and when
//   - headCost: whether the registry charges for the probes themselves
//   - identity: whether the probe results describe the account that the pulls use
//   - claimSet: units set aside for pulls that no probe result shows yet
//   - spendLog and tokenBucket: what this cluster spent, and what a declared rate has left
//   - otherUsers: an estimate of how fast others spend the same quota
//   - priceTable and batch: what a pull costs, and the pulls from which that is being learned
//   - wait and flow: how long pods have been waiting, and whether the quota keeps up with demand
//
// The methods of Ledger join the parts. A caller sets units aside with [Ledger.Set], reports how a pull ended with
// [Ledger.Close] or [Ledger.Throttled], sends a probe at [Ledger.NextProbe] and passes its result to [Ledger.Read].
// [Ledger.Available] tells what may be spent, and [Ledger.Export] returns what must survive a restart.
//
// The package does not model the registry's rate limiter. The free quota is the last probe result less everything that
// the result may not show yet, and a refill counts only once a probe has shown it. That is safe with any limiter that
// reports `remaining` correctly, as long as Pace probes often enough. Only a [Fixed] limit is counted here, as a
// rolling window or a token bucket.
//
// What it does not do: it knows no pods, nodes or images, it sends no probes, and it does not choose who spends.
package quota
