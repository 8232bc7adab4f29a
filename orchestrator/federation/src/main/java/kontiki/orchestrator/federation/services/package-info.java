/** The Multi-Cluster Services API (KEP-1645) in a member cluster. */
@NullMarked
package kontiki.orchestrator.federation.services;

import org.jspecify.annotations.NullMarked;
