// For programs that include this header by its former path.
#pragma once

#include "kubeapi/stowage/stateful_group_status.h"
