package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import kontiki.orchestrator.apiserver.audit.AuditContext;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.limits.RequestMemoryBudget;
import kontiki.orchestrator.apiserver.limits.ResponseMemoryBudget;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.pki.transport.Duplex;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.ResponseBody;
import kontiki.pki.transport.SlowSenderException;
import kontiki.pki.transport.streams.WebSocketConnection;

/**
 * A request passing through the handler chain, with the information added by earlier stages.
 * Confined to the request's thread.
 */
public final class ApiRequest {
  private static final int MAX_WARNING_CHARACTERS = 4096;
  private static final int TRUNCATED_WARNING_CHARACTERS = 256;

  /** The maximum request body size, as in kube-apiserver. */
  public static final int BODY_LIMIT_BYTES = 3 << 20;

  /** A parsed selector has several objects for a few characters. */
  private static final int QUERY_MEMORY_FACTOR = 16;

  /** The buffers and threads that read from an upgraded connection. */
  private static final int UPGRADE_BYTES = 48 << 10;

  private final HttpExchange exchange;
  private final String id;
  private final RequestInfo info;
  private final QueryParameters query;
  private final AuditContext auditTrail;
  private final ResponseMemoryBudget.Reservation responseMemory;
  private final List<String> warnings = new ArrayList<>();
  private ApiUserInfo user = ApiUserInfo.anonymous();
  private int status;
  private boolean dispatched;
  private String flowSchemaUid = "";
  private String priorityLevelUid = "";
  private Runnable initializedCallback = () -> {};

  ApiRequest(
      HttpExchange exchange,
      String id,
      RequestInfo info,
      QueryParameters query,
      AuditContext auditTrail,
      ResponseMemoryBudget.Reservation responseMemory) {
    this.responseMemory = responseMemory;
    this.auditTrail = auditTrail;
    this.exchange = exchange;
    this.id = id;
    this.info = info;
    this.query = query;
  }

  public HttpExchange exchange() {
    return exchange;
  }

  /** Returns the ID that identifies the request across components. */
  public String id() {
    return id;
  }

  public RequestInfo info() {
    return info;
  }

  public QueryParameters query() {
    return query;
  }

  /** Returns the request's audit record. */
  AuditContext auditTrail() {
    return auditTrail;
  }

  public String method() {
    return exchange.method();
  }

  public ApiUserInfo user() {
    return user;
  }

  void setUser(ApiUserInfo authenticated) {
    user = authenticated;
    responseMemory.setUser(authenticated);
  }

  ResponseMemoryBudget.Reservation responseMemory() {
    return responseMemory;
  }

  /** Estimates the memory of a long-running request's headers, selectors and upgrade. */
  long streamBytes() {
    return exchange.headBytes()
        + (long) QUERY_MEMORY_FACTOR * exchange.rawQuery().length()
        + (exchange.headers().contains("upgrade") ? UPGRADE_BYTES : 0);
  }

  /** Sets the UIDs of the request's flow schema and priority level. */
  void setFlowControlUids(String flowSchema, String priorityLevel) {
    flowSchemaUid = flowSchema;
    priorityLevelUid = priorityLevel;
  }

  /** Notes that the request has passed flow control and authorization. */
  void markDispatched() {
    dispatched = true;
  }

  boolean isDispatched() {
    return dispatched;
  }

  void onInitialized(Runnable action) {
    initializedCallback = action;
  }

  /** Releases the request's seats, because it only waits for events or for another server. */
  public void markInitialized() {
    initializedCallback.run();
  }

  /** Returns the warnings to send in Warning headers. */
  public List<String> warnings() {
    return warnings;
  }

  /** Returns the response status, or 0 if none has been sent yet. */
  public int status() {
    return status;
  }

  /** Returns the header's first value, or an empty string if it is absent. */
  public String header(String name) {
    return exchange.header(name).orElse("");
  }

  /** Rejects a request with any other verb. */
  public void requireVerb(String verb) {
    if (!info.verb().equals(verb)) {
      throw ApiErrors.methodNotAllowed();
    }
  }

  /** Reads the whole request body, and reserves memory for it until the request ends. */
  public byte[] body() {
    try (InputStream in = exchange.wholeBody()) {
      boolean isJson = RequestDecoder.mediaType(this).endsWith("json");
      byte[] body =
          new RequestBodyReader(in, RequestMemoryBudget.CURRENT.get())
              .read(header("content-length"), isJson);
      auditTrail.requestBody(header("content-type"), body);
      return body;
    } catch (SlowSenderException e) {
      throw ApiErrors.timeout();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends a complete response. */
  public void respond(int code, String contentType, byte[] content) {
    respond(code, Headers.of("content-type", contentType), content);
  }

  public void respond(int code, Headers headers, byte[] content) {
    recordStatus(code);
    auditResponseBody(headers.first("content-type").orElse(""), content);
    responseMemory.setContentBytes(content.length);
    exchange.respond(code, withStandardHeaders(headers), content);
  }

  /** Starts a streamed response. */
  public ResponseBody stream(int code, Headers headers) {
    recordStatus(code);
    return exchange.stream(code, withStandardHeaders(headers));
  }

  /** Responds with 101 and upgrades the connection; see {@link HttpExchange#upgrade}. */
  public Duplex upgrade(Headers headers) throws IOException {
    Duplex pipe = exchange.upgrade(headers.with("audit-id", id));
    recordStatus(101);
    return pipe;
  }

  /** Accepts a WebSocket with the given subprotocol, which is empty for none. */
  public WebSocketConnection upgradeToWebSocket(String protocol) throws IOException {
    return new WebSocketConnection(
        upgrade(WebSocketConnection.accept(exchange.headers(), protocol)));
  }

  private void recordStatus(int code) {
    status = code;
    if (info.isLongRunning()) {
      auditTrail.responseStarted(code);
    }
  }

  /** Records the uncompressed response body for the audit log. */
  void auditResponseBody(String contentType, byte[] content) {
    if (info.resourceRequest()) {
      auditTrail.responseBody(contentType, content);
    }
  }

  private Headers withStandardHeaders(Headers headers) {
    Headers.Builder all = Headers.builder();
    headers.forEach(all::add);
    all.add("audit-id", id);
    if (!headers.contains("cache-control")) {
      all.add("cache-control", "no-cache, private");
    }
    if (!flowSchemaUid.isEmpty()) {
      all.add("x-kubernetes-pf-flowschema-uid", flowSchemaUid);
      all.add("x-kubernetes-pf-prioritylevel-uid", priorityLevelUid);
    }
    for (String warning : truncateWarnings(warnings)) {
      all.add("warning", "299 - \"" + Headers.encodeText(escape(warning)) + "\"");
    }
    return all.build();
  }

  /**
   * Limits warnings as Kubernetes does: clients reject a response with too many headers even though
   * the request succeeded.
   */
  private static List<String> truncateWarnings(Collection<String> warnings) {
    if (warnings.isEmpty()) {
      return List.of();
    }
    boolean fit = warnings.stream().mapToLong(String::length).sum() <= MAX_WARNING_CHARACTERS;
    List<String> result = new ArrayList<>();
    int characters = 0;
    for (String warning : warnings) {
      if (characters >= MAX_WARNING_CHARACTERS) {
        break;
      }
      result.add(
          fit
              ? warning
              : warning.substring(0, Math.min(warning.length(), TRUNCATED_WARNING_CHARACTERS)));
      characters += result.getLast().length();
    }
    return result;
  }

  private static String escape(String text) {
    StringBuilder escaped = new StringBuilder(text.length() + 8);
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        escaped.append('\\').append(c);
      } else if (!Character.isISOControl(c)) {
        escaped.append(c);
      }
    }
    return escaped.toString();
  }
}
