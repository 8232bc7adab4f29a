/** Socket addresses and the write queue. Not public API. */
@NullMarked
package kontiki.pki.transport.internal.netty;

import org.jspecify.annotations.NullMarked;
