/** The route problems, which shows what {@code ctl problems} finds. */
@NullMarked
package kontiki.orchestrator.dashboard.problems;

import org.jspecify.annotations.NullMarked;
