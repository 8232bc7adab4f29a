/** Escaping of property names, and size estimates for schemas. Not public API. */
@NullMarked
package kontiki.orchestrator.api.cel.internal.schema;

import org.jspecify.annotations.NullMarked;
