/** Lists and verifies certificates, and probes servers. Not public API. */
@NullMarked
package kontiki.pki.ca.internal.inspect;

import org.jspecify.annotations.NullMarked;
