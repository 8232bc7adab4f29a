/** Leaf certificate specs, key usages and P-256 keys. Not public API. */
@NullMarked
package kontiki.pki.ca.internal.x509;

import org.jspecify.annotations.NullMarked;
