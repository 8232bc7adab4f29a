/** Splits lists, strips managedFields and interns repeated values. Not public API. */
@NullMarked
package kontiki.orchestrator.client.internal.json;

import org.jspecify.annotations.NullMarked;
