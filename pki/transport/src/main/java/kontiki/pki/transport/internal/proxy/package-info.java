/** Client connections through HTTP and SOCKS5 proxies. */
@NullMarked
package kontiki.pki.transport.internal.proxy;

import org.jspecify.annotations.NullMarked;
