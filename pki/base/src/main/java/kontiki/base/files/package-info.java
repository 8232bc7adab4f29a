/** Durable writes, locks and watches of files. */
@NullMarked
package kontiki.base.files;

import org.jspecify.annotations.NullMarked;
