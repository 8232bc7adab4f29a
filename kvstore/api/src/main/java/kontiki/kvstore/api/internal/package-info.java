/** Code that the etcd server and its command line share. Not public API. */
@NullMarked
package kontiki.kvstore.api.internal;

import org.jspecify.annotations.NullMarked;
