/** Key managers, trust managers and loaded TLS material. Not public API. */
@NullMarked
package kontiki.pki.transport.internal.tls;

import org.jspecify.annotations.NullMarked;
