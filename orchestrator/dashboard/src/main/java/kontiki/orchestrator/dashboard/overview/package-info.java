/** The summaries of a cluster: its resources, capacity, usage and control plane. */
@NullMarked
package kontiki.orchestrator.dashboard.overview;

import org.jspecify.annotations.NullMarked;
