# Sourced by conformance/cluster for the checks with the chart, after scratch-cluster.sh.
# Takes $archive, and sets $berth, $CHART and $server_flags.
source "$here/upstream/chart-tools.sh"
if [ -z "$archive" ]; then
  rm -f "$root"/packaging/distribution/target/berth-*.tar.gz
  mvn -f "$root/pom.xml" -q -B -ntp -Pquick -pl :berth-distribution -am package
  archive=$(echo "$root"/packaging/distribution/target/berth-*.tar.gz)
fi
export CHART=$root/charts/berth
case $archive in
  *.tar.gz)
    mkdir "$folder/image"
    tar -xzf "$archive" -C "$folder/image" --strip-components=1
    berth=$folder/image/bin/berth CHART=$folder/image/charts/berth ;;
  *) berth=$archive ;;
esac
cat > "$folder/audit.yaml" <<Y
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules: [{level: Metadata, userGroups: ["system:serviceaccounts"]}]
Y
server_flags=(--audit-policy-file="$folder/audit.yaml" --audit-log-path="$folder/audit.log"
  --enable-admission-plugins=OwnerReferencesPermissionEnforcement)
export NO_PROXY='*' # the API server calls the webhook by the name of its Service
