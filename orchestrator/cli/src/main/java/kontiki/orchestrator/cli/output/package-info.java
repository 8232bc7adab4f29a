/** Tables, output formats, JSONPath and {@code describe}. */
@NullMarked
package kontiki.orchestrator.cli.output;

import org.jspecify.annotations.NullMarked;
