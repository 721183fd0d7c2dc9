// Derives the pods of a SparkApplication, which sets their sizes and number outside its templates.
// Sources: the API of kubeflow/spark-operator v1beta2, and "Running Spark on Kubernetes" of
// Spark 4.
#pragma once

#include <string>

#include "base/status.h"
#include "input/manifests/manifest_objects.h"

namespace stowage::input {

bool isSparkApplication(const ManifestObject& object);

// Returns a JSON spec in which findPodTemplates() finds the driver and the initial executors.
base::Result<std::string> sparkPodsOf(const ManifestObject& object);

}  // namespace stowage::input
