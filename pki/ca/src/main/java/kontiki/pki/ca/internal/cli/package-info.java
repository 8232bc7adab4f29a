/** The subcommands and options of {@code kontiki pki}. Not public API. */
@NullMarked
package kontiki.pki.ca.internal.cli;

import org.jspecify.annotations.NullMarked;
