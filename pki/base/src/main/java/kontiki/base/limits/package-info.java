/** Shares a component's memory and disk between namespaces. */
@NullMarked
package kontiki.base.limits;

import org.jspecify.annotations.NullMarked;
