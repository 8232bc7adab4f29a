/** Creates, stores, renews and verifies the five certificate sets of a cluster and their CAs. */
@NullMarked
package kontiki.pki.ca;

import org.jspecify.annotations.NullMarked;
