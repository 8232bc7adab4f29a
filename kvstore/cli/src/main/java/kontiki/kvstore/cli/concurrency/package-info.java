/** The lock and election commands, and their lease session. */
@NullMarked
package kontiki.kvstore.cli.concurrency;

import org.jspecify.annotations.NullMarked;
