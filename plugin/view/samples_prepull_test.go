package view

import "time"

func plannedPrePull() PrePull {
	return PrePull{Namespace: "shop", Images: []string{"docker.io/acme/api:2.4.1"}, State: Progressing, Nodes: 14, Ready: 5, Waiting: 9, Needs: Units{9, 9},
		Accounts: []Account{{Name: "docker.io/anonymous", Needs: Units{9, 9}, Free: ptr[int64](4), ReadAt: now.Add(-12 * time.Second), Limit: 100, WindowSeconds: 3600}},
		Expected: soon(), At: now}
}

func waitingPrePull() PrePull {
	p := plannedPrePull()
	p.Name, p.State, p.Ready, p.Waiting, p.Pulling, p.Started = "api-2-4-1-x7k2p", HeldState, 11, 2, 1, now.Add(-3*time.Minute)
	return p
}

func donePrePull() PrePull {
	p := waitingPrePull()
	p.State, p.Ready, p.Waiting, p.Pulling, p.Expected = Done, 14, 0, 0, Window{}
	return p
}

func failedPrePull() PrePull {
	p := waitingPrePull()
	p.State, p.Failing, p.Message = Failed, 1, "11 of 14 nodes have the images. 1 cannot pull docker.io/acme/api:2.4.1: the registry does not have that image or tag. What to do: fix the reference or push the image.\x1b[31m"
	return p
}
