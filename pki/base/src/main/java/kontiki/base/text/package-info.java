/** Parsers of the formats that etcd and Kubernetes share. */
@NullMarked
package kontiki.base.text;

import org.jspecify.annotations.NullMarked;
