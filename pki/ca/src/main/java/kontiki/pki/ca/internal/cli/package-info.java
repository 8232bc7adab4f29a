/**
 * The subcommands and options of {@code kontiki pki}, and the base of all command groups. Not
 * public API.
 */
@NullMarked
package kontiki.pki.ca.internal.cli;

import org.jspecify.annotations.NullMarked;
