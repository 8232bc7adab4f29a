/** An in-memory container runtime that follows the contract of a real one. */
@NullMarked
package kontiki.node.cri.fake;

import org.jspecify.annotations.NullMarked;
