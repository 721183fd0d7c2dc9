# For devices of DRA drivers. Let only one scheduler allocate the devices of a node (docs/guides/devices.md).
scheduler:
  resourceClaims: {enabled: true}
