---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: berth-webhook-self-signed
  namespace: ${namespace}
spec:
  selfSigned: {}
---
# An authority that outlives the certificates, so that the API server trusts both the old and the new one during a renewal.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: berth-webhook-ca
  namespace: ${namespace}
spec:
  isCA: true
  commonName: berth-webhook-ca # Java refuses a certificate whose issuer has no name
  secretName: berth-webhook-ca
  duration: 262800h
  privateKey: {algorithm: ECDSA, rotationPolicy: Never}
  issuerRef: {kind: Issuer, name: berth-webhook-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: berth-webhook-ca
  namespace: ${namespace}
spec:
  ca: {secretName: berth-webhook-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: berth-webhook-tls
  namespace: ${namespace}
spec:
  commonName: berth-webhook
  dnsNames: [${host}]
  secretName: berth-webhook-tls
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
  issuerRef: {kind: Issuer, name: berth-webhook-ca}
