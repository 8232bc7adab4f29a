/**
 * Reads and changes the files of a PKI directory, PKCS #12 and kubeconfig files. Not public API.
 */
@NullMarked
package kontiki.pki.ca.internal.files;

import org.jspecify.annotations.NullMarked;
