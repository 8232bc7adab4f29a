/** Addresses and network failures. */
@NullMarked
package kontiki.base.net;

import org.jspecify.annotations.NullMarked;
