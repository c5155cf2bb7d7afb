# 1. Nothing new is held.
kubectl delete mutatingwebhookconfiguration pacer --ignore-not-found </dev/null
kubectl delete validatingadmissionpolicybinding pacer-failing-holds pacer-recreate --ignore-not-found </dev/null
kubectl delete clusterrolebinding pacer-prepulls --ignore-not-found </dev/null
kubectl get pods -A -l pullpace.dev/pre-pull -o go-template='{{range .items}}{{$m := .metadata}}{{range $m.ownerReferences}}{{if or (eq .kind "PrePull") (index $m.labels "pullpace.dev/pulls-first")}}{{$m.namespace}} {{$m.name}}{{"\n"}}{{end}}{{end}}{{end}}' |
while read -r namespace name; do
  kubectl delete pod "$name" -n "$namespace" --wait=false --ignore-not-found </dev/null
done

# 2. What is held goes: the gate of pods, the taint of nodes, and the notes on them.
# Removing the notes from a running pod also wakes the controller that wants to delete it.
notes='"pullpace.dev/seen":null,"pullpace.dev/hold-until":null,"pullpace.dev/release":null,"pullpace.dev/saved":null,"pullpace.dev/quote":null,"pullpace.dev/wave":null,"pullpace.dev/paused":null,"pullpace.dev/override":null,"pullpace.dev/hold-reason":null,"pullpace.dev/deletion":null,"pullpace.dev/upgrade":null,"pullpace.dev/cordoned":null,"pullpace.dev/prepare":null'
clean='"metadata":{"labels":{"pullpace.dev/held":null,"pullpace.dev/failing":null},"annotations":{'$notes'}}'
held() { # namespaces and names of what carries the label
  kubectl get "$1" -A -l pullpace.dev/held -o go-template='{{range .items}}{{.metadata.namespace}} {{.metadata.name}}{{"\n"}}{{end}}'
}
held pods | while read -r namespace name; do
  kubectl patch pod "$name" -n "$namespace" --type=strategic -p '{'"$clean"',"spec":{"schedulingGates":[{"$patch":"delete","name":"pullpace.dev/budget"}]}}' </dev/null
done
kubectl get nodes -o go-template='{{range .items}}{{$name := .metadata.name}}{{range .spec.taints}}{{if eq .key "pullpace.dev/held"}}{{$name}}{{"\n"}}{{end}}{{end}}{{end}}' |
while read -r name; do
  kubectl taint node "$name" pullpace.dev/held- </dev/null
  kubectl patch node "$name" --type=merge -p '{'"$clean"'}' </dev/null
done
kubectl get nodes -o go-template='{{range .items}}{{$name := .metadata.name}}{{range .status.conditions}}{{if eq .type "pullpace.dev/PullBudgetGranted"}}{{$name}}{{"\n"}}{{end}}{{end}}{{end}}' |
while read -r name; do
  kubectl patch node "$name" --subresource=status --type=strategic -p '{"status":{"conditions":[{"$patch":"delete","type":"pullpace.dev/PullBudgetGranted"}]}}' </dev/null
done
# Nodes that an upgrade was to replace take pods again.
kubectl get nodes -o go-template='{{range .items}}{{$name := .metadata.name}}{{with .metadata.annotations}}{{if index . "pullpace.dev/upgrade"}}{{$name}} {{with index . "pullpace.dev/cordoned"}}{{.}}{{end}}{{"\n"}}{{end}}{{end}}{{end}}' |
while read -r name ours; do
  kubectl patch node "$name" --type=merge -p '{'"$clean${ours:+,\"spec\":{\"unschedulable\":false\}}"'}' </dev/null
done

# 3. Deployments get the fields back that Pace remembered on them.
value() { # of a field of a flat JSON object
  local pattern="\"$1\":(\"[^\"]*\"|[0-9]+|true|false)"
  [[ $2 =~ $pattern ]] && printf '%s' "${BASH_REMATCH[1]}"
}
kubectl get deployments -A -l pullpace.dev/held -o go-template='{{range .items}}{{.metadata.namespace}} {{.metadata.name}} {{with .metadata.annotations}}{{index . "pullpace.dev/saved"}}{{end}}{{"\n"}}{{end}}' |
while read -r namespace name saved; do
  rolling='' fields=''
  for field in maxUnavailable maxSurge; do
    if was=$(value "$field" "$saved"); then rolling+=",\"$field\":$was"; fi
  done
  for field in progressDeadlineSeconds paused; do
    if was=$(value "$field" "$saved"); then fields+=",\"$field\":$was"; fi
  done
  if [[ $rolling ]]; then fields+=",\"strategy\":{\"rollingUpdate\":{${rolling#,}}}"; fi
  kubectl patch deployment "$name" -n "$namespace" --type=merge -p "{$clean,\"spec\":{${fields#,}}}" </dev/null
done

# Their ReplicaSets have copies of the notes, which an undo would bring back. Jobs keep the deadline that they have.
kubectl get replicasets,jobs -A -o go-template='{{range .items}}{{$kind := .kind}}{{$m := .metadata}}{{with $m.annotations}}{{if or (index . "pullpace.dev/saved") (index . "pullpace.dev/hold-until") (index . "pullpace.dev/release") (index . "pullpace.dev/paused") (index . "pullpace.dev/override")}}{{$kind}} {{$m.namespace}} {{$m.name}}{{"\n"}}{{end}}{{end}}{{end}}' |
while read -r kind namespace name; do
  kubectl patch "$kind" "$name" -n "$namespace" --type=merge -p '{'"$clean"'}' </dev/null
done

# 4. Delete Pace itself. The admission policies come after the roles that they limit. The last line, which is
# commented out, also deletes every PullBudget, PacePolicy and PrePull.
kubectl delete namespace pullpace-system --ignore-not-found </dev/null
kubectl delete clusterrolebinding,clusterrole -l app.kubernetes.io/part-of=pullpace --ignore-not-found </dev/null
kubectl delete validatingadmissionpolicybinding,validatingadmissionpolicy -l app.kubernetes.io/part-of=pullpace --ignore-not-found </dev/null
# kubectl delete crd pullbudgets.pullpace.dev pacepolicies.pullpace.dev prepulls.pullpace.dev
