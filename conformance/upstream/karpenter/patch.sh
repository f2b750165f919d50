#!/usr/bin/env bash
# Karpenter has no flag for the address of its two ports. Writes a copy that listens on loopback, and a go.mod that uses it.
#   patch.sh FOLDER
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
module=sigs.k8s.io/karpenter copy=$1/karpenter
go mod download "$module"
cp -r "$(go list -m -f '{{.Dir}}' "$module")" "$copy"
chmod -R u+w "$copy"
sed -i 's/BindAddress: fmt.Sprintf(":%d"/BindAddress: fmt.Sprintf("127.0.0.1:%d"/' "$copy/pkg/operator/operator.go"
[ "$(grep -c '"127.0.0.1:%d"' "$copy/pkg/operator/operator.go")" = 2 ] || { echo "patch.sh: Karpenter sets its ports elsewhere now" >&2; exit 1; }
cp go.mod go.sum "$1"
go mod edit -replace "$module=$copy" "$1/go.mod"
