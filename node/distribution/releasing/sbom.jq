# Turns Maven's CycloneDX document into that of a package. $files lists the package's files with their SHA-256 checksums,
# $java is the version of its Java runtime, and $npm lists the npm packages in the dashboard as NAME@VERSION.
def jar: "\(.name)-\(.version)\(.purl | (capture("classifier=(?<it>[^&]+)") | "-" + .it) // "").jar";
def npm: capture("(?<name>.+)@(?<version>.+)") | .type = "library" | .purl = "pkg:npm/\(.name | sub("@"; "%40"))@\(.version)";

([$files | split("\n")[] | capture("^(?<value>\\w+)  usr/lib/kontiki/lib/(?<key>.+)")] | from_entries) as $jars
| (($jars | keys) - [.metadata.component, .components[] | jar]) as $unknown
| if $unknown != [] then error("Maven does not list these jars: \($unknown)") else . end
| .components |= map(select($jars[jar]) | .hashes = [{alg: "SHA-256", content: $jars[jar]}])
| [.metadata.component, .components[] | ."bom-ref"] as $included
| .dependencies |= map(select(.ref | IN($included[])) | .dependsOn |= map(select(IN($included[]))))
| .components += [{type: "platform", name: "openjdk", version: $java}, ($npm | split("\n")[] | npm)]
| .metadata.component.name = "kontiki"
| del(.serialNumber, .metadata.timestamp)
