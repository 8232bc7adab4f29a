/** etcdctl's output formats and Go-compatible formatting. */
@NullMarked
package kontiki.kvstore.cli.output;

import org.jspecify.annotations.NullMarked;
