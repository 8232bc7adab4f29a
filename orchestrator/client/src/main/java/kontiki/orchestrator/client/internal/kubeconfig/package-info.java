/** The paths and credential plugins of kubeconfig files. */
@NullMarked
package kontiki.orchestrator.client.internal.kubeconfig;

import org.jspecify.annotations.NullMarked;
