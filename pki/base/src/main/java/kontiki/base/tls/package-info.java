/** Keys and trust managers that need only the JDK. */
@NullMarked
package kontiki.base.tls;

import org.jspecify.annotations.NullMarked;
