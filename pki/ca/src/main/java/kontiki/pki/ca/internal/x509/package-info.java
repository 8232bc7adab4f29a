/** Parses, checks and signs certificates, CSRs and keys. Not public API. */
@NullMarked
package kontiki.pki.ca.internal.x509;

import org.jspecify.annotations.NullMarked;
