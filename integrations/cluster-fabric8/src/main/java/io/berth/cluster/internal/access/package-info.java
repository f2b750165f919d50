/**
 * Connects to an API server as client-go does. {@link io.berth.cluster.internal.access.Connector} is the entry point.
 *
 * <p>fabric8 parses the kubeconfig and carries the bytes. This package replaces its interpretation of the file, which in version 8.0.0
 * differs from kubectl's. Numbers are issues and pull requests of github.com/fabric8io/kubernetes-client.
 *
 * <ul>
 *   <li>{@code tls-server-name} is ignored (5292, 7956): {@code VertxTransport}.
 *   <li>{@code proxy-url} is dropped if its scheme is not the server's (7948), and {@code NO_PROXY} follows wget (4247): {@code Proxies}.
 *   <li>An exec plugin's {@code expirationTimestamp} is ignored (3998), and its standard error is parsed as output: {@code ExecPlugin}.
 *   <li>Without a token, each request reloads the kubeconfig on the caller's thread; certificates are never reloaded: {@code Sessions}.
 *   <li>{@code tokenFile} and {@code as} are ignored, and tokens are sent without TLS: {@code CredentialSource}, {@code Target}.
 *   <li>The JVM's authorities are trusted in addition to the cluster's: {@code Tls}.
 * </ul>
 */
@NullMarked
package io.berth.cluster.internal.access;

import org.jspecify.annotations.NullMarked;
