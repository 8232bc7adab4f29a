package kontiki.orchestrator.dashboard.change;

import org.jspecify.annotations.Nullable;

/**
 * One field of a diff, with its values as YAML text.
 *
 * @param path empty for a whole object
 * @param before null if the field was added
 * @param after null if the field was removed
 */
public record FieldChange(String path, @Nullable String before, @Nullable String after) {}
