# Sourced by conformance/cluster --e2e. Takes $keep, and the scheduler's name in $e2e.
# The specs mostly sleep, so all groups run at once, each on a cluster of its own.
"$here/upstream/build" etcd kube-apiserver kube-controller-manager hollow-kubelet e2e
if [ "$e2e" = berth ]; then "$root/berth" --version > /dev/null; else "$here/upstream/build" kube-scheduler; fi

results=$(mktemp -d "${TMPDIR:-/tmp}/berth-e2e.XXXXXX")
trap 'jobs -pr | xargs -r kill || true; wait; rm -rf "$results"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

groups=(conformance scheduling groups resizes)
runs=()
for group in "${groups[@]}"; do
  "$here/upstream/specs" ${keep:+--keep} "$e2e" "$group" > "$results/$group" 2>&1 &
  runs+=($!)
done

for i in "${!groups[@]}"; do
  file=$results/${groups[i]}
  wait "${runs[i]}" || grep -q '^FAILED' "$file" || echo "FAILED  the group did not run to its end" >> "$file"
  echo "${groups[i]}:"
  cat "$file"
done

count() { cat "$results"/* | grep -c "^$1" || true; }
echo "$(count passed) passed, $(count listed) listed in conformance/README.md, $(count FAILED) failed"
[ "$(count FAILED)" = 0 ]
