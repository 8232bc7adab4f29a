/** The commands that check permissions and approve certificates. */
@NullMarked
package kontiki.orchestrator.cli.auth;

import org.jspecify.annotations.NullMarked;
