/** The budget for the memory that clients' requests and responses use. */
@NullMarked
package kontiki.kvstore.server.memory;

import org.jspecify.annotations.NullMarked;
