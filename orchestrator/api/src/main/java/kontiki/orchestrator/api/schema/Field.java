package kontiki.orchestrator.api.schema;

/**
 * A field of a struct.
 *
 * @param name the JSON key; empty for an inlined struct, whose fields are serialized in the parent
 * @param number the protobuf field number
 * @param position the index among the struct's own fields, in Go's order
 * @param schema the schema of its value
 * @param pointer whether an absent value is distinct from the zero value
 * @param always whether it is serialized even when empty
 * @param omitZero whether an empty struct value is omitted
 * @param inline whether it is an inlined struct
 */
public record Field(
    String name,
    int number,
    int position,
    Schema schema,
    boolean pointer,
    boolean always,
    boolean omitZero,
    boolean inline) {}
