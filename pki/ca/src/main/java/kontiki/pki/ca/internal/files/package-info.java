/** CA storage, atomic writes, PKCS #12 and kubeconfig files. Not public API. */
@NullMarked
package kontiki.pki.ca.internal.files;

import org.jspecify.annotations.NullMarked;
