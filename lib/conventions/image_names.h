// The names of the images of other projects that routing could harm. isImageOf() in
// check/running_programs.h describes how a name is matched.
#pragma once

#include <array>
#include <string_view>

namespace stowage::conventions {

inline constexpr auto kRegistryImages = std::to_array<std::string_view>(
    {// CNCF Distribution and its repackagings
     "/registry", "docker-registry", "container-registry", "distribution/distribution",
     // Harbor and zot
     "registry-photon", "harbor-core", "harbor-registry", "zot", "zot-linux", "zot-minimal-linux",
     // Nexus and Artifactory
     "nexus3", "nexus-repository-manager", "artifactory-oss", "artifactory-pro", "artifactory-jcr",
     // Quay, and a cache of images
     "projectquay/quay", "quay-rhel8", "quay-rhel9", "kube-image-keeper",
     // Git servers with a registry
     "gitlab-ce", "gitlab-ee", "gitea", "forgejo"});

// A registry in the cluster may depend on one of these ingress controllers and storage systems.
inline constexpr auto kIngressImages = std::to_array<std::string_view>(
    {"ingress-nginx/controller", "nginx-ingress-controller", "nginx-ingress", "traefik",
     "haproxytech/kubernetes-ingress", "haproxy-ingress", "envoyproxy/gateway", "contour", "kong",
     "istio/pilot"});
inline constexpr auto kStorageImages =
    std::to_array<std::string_view>({"csi-attacher", "csi-provisioner", "minio"});

// The webhooks of these schedulers take only pods that name the default scheduler.
inline constexpr std::string_view kHamiImage = "hami";
inline constexpr std::string_view kLinstorExtenderImage = "linstor-scheduler-extender";
inline constexpr std::string_view kLinstorAdmissionImage = "linstor-scheduler-admission";

}  // namespace stowage::conventions
