/** {@code kontiki dashboard}: a web page on loopback that uses the kubeconfig of its caller. */
@NullMarked
package kontiki.orchestrator.dashboard;

import org.jspecify.annotations.NullMarked;
