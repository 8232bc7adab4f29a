/** What all routes share: the API connection, discovery, permissions and object references. */
@NullMarked
package kontiki.orchestrator.dashboard.cluster;

import org.jspecify.annotations.NullMarked;
