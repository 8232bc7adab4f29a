package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An RDN of a certificate subject can hold several values, and each must be checked. */
@ExtendWith(ApiServerExtension.class)
class CsrSubjectTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          client         | CN=ann,O=a+O=b                           | 201
          client         | CN=ann,O=a+O=system:masters              | 403
          client         | CN=ann+O=system:masters                  | 403
          client-kubelet | O=system:nodes+CN=system:node:kn1        | 201
          client-kubelet | OU=system:node:kn1+CN=system:node:second | 403
          client-kubelet | CN=system:node:kn1+CN=system:node:second | 403
          client-kubelet | CN=system:node:kn1+CN=system:node:a      | 403
          """)
  void checksEveryValueOfMultiValuedRdn(String signer, String subject, int code, ApiFixture api)
      throws Exception {
    String path =
        ApiFixture.clusterPath("certificates.k8s.io/v1/certificatesigningrequests") + "?dryRun=All";
    String asked =
        "{'metadata':{'name':'several'},'spec':{'signerName':'kubernetes.io/kube-apiserver-%s','usages':['client auth'],'request':'%s'}}"
            .formatted(signer, TestCsrs.request(subject));
    assertThat(api.client().as("system:node:kn1").post(path, asked).code()).isEqualTo(code);
  }
}
