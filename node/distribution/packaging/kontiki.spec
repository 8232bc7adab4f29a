# Repacks the tar archive. .ci/release defines the macros kontiki_version, archive and packaging.
# The files must stay as they are: the AOT caches are valid only for jars with the same sizes and times.
%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w1.xzdio
%global _buildhost kontiki
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: kontiki
Version: %{kontiki_version}
Release: 1
Summary: Kubernetes distribution with its own etcd-compatible datastore
License: NOASSERTION
AutoReqProv: no
Requires: %{libraries}
Requires: (container-selinux if selinux-policy)
# The datastore needs none of these, and some are not in the repositories of RHEL. dnf installs those that it finds.
Recommends: containerd, runc, containernetworking-plugins, nftables, iptables-nft, conntrack-tools, busybox, iproute, procps-ng, util-linux
Recommends: kmod, ca-certificates, restic, rsync

%description
"kontiki up" starts a Kubernetes cluster on this host. "kontiki etcd" runs a member of a
key-value store with etcd's protocol and flags. The package includes a Java runtime.

%install
tar -xzf '%{archive}' -C '%{buildroot}'
mv '%{buildroot}'/usr/share/zsh/vendor-completions '%{buildroot}'/usr/share/zsh/site-functions

%post
%include %{packaging}/debian/postinst

%preun
[ "$1" = 0 ] || exit 0 # an upgrade leaves the cluster running
set -- remove
%include %{packaging}/debian/prerm

%postun
[ ! -d /run/systemd/system ] || systemctl daemon-reload

%files
%config(noreplace) /etc/default/kontiki-etcd
/usr/bin/kontiki
/usr/lib/kontiki
/usr/lib/systemd/system/*
/usr/share/bash-completion/completions/*
/usr/share/doc/kontiki
/usr/share/fish/vendor_completions.d/*
/usr/share/man/man1/*
/usr/share/zsh/site-functions/*
