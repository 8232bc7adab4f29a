/** The commands of {@code kontiki federation}. */
@NullMarked
package kontiki.orchestrator.federation;

import org.jspecify.annotations.NullMarked;
