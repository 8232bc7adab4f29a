/** {@code kontiki simulate}: measures a control plane with simulated nodes. */
@NullMarked
package kontiki.bench.simulate;

import org.jspecify.annotations.NullMarked;
