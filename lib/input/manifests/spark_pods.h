// The pods of a SparkApplication, whose sizes and number stand beside their templates.
// Sources: the API of kubeflow/spark-operator v1beta2, and "Running Spark on Kubernetes" of
// Spark 4.
#pragma once

#include <string>

#include "base/status.h"
#include "input/manifests/manifest_objects.h"

namespace stowage::input {

bool isSparkApplication(const ManifestObject& object);

// A spec as JSON, in which findPodTemplates() finds the driver and the first executors.
base::Result<std::string> sparkPodsOf(const ManifestObject& object);

}  // namespace stowage::input
