/** Encoding of auth commands, and the key ranges of permissions. Not public API. */
@NullMarked
package kontiki.kvstore.mvcc.internal.auth;

import org.jspecify.annotations.NullMarked;
