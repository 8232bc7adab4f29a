/** Runs other programs. */
@NullMarked
package kontiki.base.process;

import org.jspecify.annotations.NullMarked;
