/** Metrics in the Prometheus text format, and the series that all components export. */
@NullMarked
package kontiki.base.metrics;

import org.jspecify.annotations.NullMarked;
