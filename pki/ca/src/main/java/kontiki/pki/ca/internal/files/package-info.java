/** Reads and changes PKI directories, PKCS #12 files and kubeconfig files. Not public API. */
@NullMarked
package kontiki.pki.ca.internal.files;

import org.jspecify.annotations.NullMarked;
