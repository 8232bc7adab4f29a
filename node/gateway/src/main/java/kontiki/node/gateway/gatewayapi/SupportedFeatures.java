package kontiki.node.gateway.gatewayapi;

import java.util.List;
import java.util.stream.Stream;

/** The features whose tests in the Gateway API's conformance suite pass. */
final class SupportedFeatures {
  private static final List<String> ALWAYS =
      List.of(
          "BackendTLSPolicy",
          "GRPCRoute",
          "GRPCRouteNamedRouteRule",
          "Gateway",
          "GatewayAddressEmpty",
          "GatewayFrontendClientCertificateValidation",
          "GatewayFrontendClientCertificateValidationInsecureFallback",
          "GatewayHTTPListenerIsolation",
          "GatewayHTTPSListenerDetectMisdirectedRequests",
          "HTTPRoute",
          "HTTPRoute303RedirectStatusCode",
          "HTTPRoute307RedirectStatusCode",
          "HTTPRoute308RedirectStatusCode",
          "HTTPRouteBackendProtocolH2C",
          "HTTPRouteBackendProtocolWebSocket",
          "HTTPRouteBackendRequestHeaderModification",
          "HTTPRouteBackendTimeout",
          "HTTPRouteCORS",
          "HTTPRouteDestinationPortMatching",
          "HTTPRouteHostRewrite",
          "HTTPRouteMethodMatching",
          "HTTPRouteNamedRouteRule",
          "HTTPRouteParentRefPort",
          "HTTPRoutePathRedirect",
          "HTTPRoutePathRewrite",
          "HTTPRoutePortRedirect",
          "HTTPRouteQueryParamMatching",
          "HTTPRouteRequestTimeout",
          "HTTPRouteResponseHeaderModification",
          "HTTPRouteSchemeRedirect",
          "ReferenceGrant");

  private SupportedFeatures() {}

  /** Returns the features, sorted as the API requires. */
  static List<String> of(boolean assignsAddresses) {
    return Stream.concat(
            ALWAYS.stream(), assignsAddresses ? Stream.of("GatewayPort8080") : Stream.of())
        .sorted()
        .toList();
  }
}
