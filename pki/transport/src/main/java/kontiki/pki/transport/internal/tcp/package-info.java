/** Closes the TCP connections whose peer has stopped acknowledging packets. */
@NullMarked
package kontiki.pki.transport.internal.tcp;

import org.jspecify.annotations.NullMarked;
