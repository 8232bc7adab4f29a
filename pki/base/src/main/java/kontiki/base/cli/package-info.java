/** Parts of command lines and their output. */
@NullMarked
package kontiki.base.cli;

import org.jspecify.annotations.NullMarked;
