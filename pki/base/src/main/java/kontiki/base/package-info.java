/** Code that several modules share, and that depends on none of them. Not public API. */
@NullMarked
package kontiki.base;

import org.jspecify.annotations.NullMarked;
