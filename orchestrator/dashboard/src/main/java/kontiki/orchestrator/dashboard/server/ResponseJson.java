package kontiki.orchestrator.dashboard.server;

import com.fasterxml.jackson.annotation.JsonInclude;
import tools.jackson.databind.json.JsonMapper;

/** Encodes records for the page: null components are left out, and times are RFC 3339 strings. */
public final class ResponseJson {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .changeDefaultPropertyInclusion(
              old -> old.withValueInclusion(JsonInclude.Include.NON_NULL))
          .build();

  private ResponseJson() {}

  public static byte[] write(Object value) {
    return MAPPER.writeValueAsBytes(value);
  }
}
