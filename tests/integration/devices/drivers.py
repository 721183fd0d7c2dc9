"""Classes and slices as NVIDIA's drivers, DraNet and the example driver publish them, and requests for their devices."""

GPU, MIG, NIC, EXAMPLE = "gpu.nvidia.com", "mig.nvidia.com", "dra.net", "gpu.example.com"
DOMAIN, CHANNEL = "compute-domain.nvidia.com", "compute-domain-default-channel.nvidia.com"
EXTENDED = "nvidia.com/gpu"
PCIE_ROOT = "resource.kubernetes.io/pcieRoot"
# Of an A100: ID, multiprocessors, memory slices, and the slices at which a partition can begin.
PROFILES = {
    "1g.5gb": (19, 14, 1, range(7)),
    "1g.10gb": (15, 14, 2, (0, 2, 4, 6)),
    "2g.10gb": (14, 28, 2, (0, 2, 4)),
    "3g.20gb": (9, 42, 4, (0, 4)),
    "4g.20gb": (5, 56, 4, (0,)),
    "7g.40gb": (0, 98, 8, (0,)),
}


def selectors(*expressions):
    return [{"cel": {"expression": each}} for each in expressions]


def opaque(driver, **parameters):
    return {"opaque": {"driver": driver, "parameters": parameters}}


def of_type(driver, kind):
    return selectors(f"device.driver == '{driver}' && device.attributes['{driver}'].type == '{kind}'")


CLASSES = {
    GPU: {"selectors": of_type(GPU, "gpu"), "extendedResourceName": EXTENDED},
    MIG: {"selectors": of_type(GPU, "mig")},
    CHANNEL: {"selectors": of_type(DOMAIN, "channel"), "config": [opaque(DOMAIN, allocationMode="Single")]},
    NIC: {"selectors": selectors(f"device.driver == '{NIC}'")},
    EXAMPLE: {"selectors": selectors(f"device.driver == '{EXAMPLE}'")},
}


def amounts(values):
    return {name: {"value": str(value)} for name, value in values.items()}


def device(name, attributes, **fields):
    kinds = {str: "string", int: "int", bool: "bool"}
    typed = {
        key: {"version" if key.endswith("Version") else kinds[type(value)]: value} for key, value in attributes.items()
    }
    return {"name": name, "attributes": typed, **fields}


def gpus(count, **fields):
    """Two on each PCIe root."""
    model = {"type": "gpu", "productName": "NVIDIA A100-PCIE-40GB", "driverVersion": "580.126.20"}
    return [
        {
            "driver": GPU,
            "devices": [
                device(
                    f"gpu-{i}",
                    {**model, "uuid": f"GPU-{i}", PCIE_ROOT: f"pci0000:6{i // 2}"},
                    capacity=amounts({"memory": "40Gi"}),
                    **fields,
                )
                for i in range(count)
            ],
        }
    ]


def dynamic_mig(count, counters_beside_devices=False):
    """Kubernetes 1.34 wants counters in the slice of their devices, and later versions refuse that."""

    def counters(multiprocessors, first, size):
        return amounts(
            {"multiprocessors": multiprocessors} | {f"memory-slice-{i}": 1 for i in range(first, first + size)}
        )

    def partitions(gpu):
        return [
            device(
                f"gpu-{gpu}-mig-{profile.replace('.', '')}-{number}-{first}",
                {"type": "mig", "profile": profile, "parentUUID": f"GPU-{gpu}"},
                consumesCounters=[
                    {"counterSet": f"gpu-{gpu}-counter-set", "counters": counters(multiprocessors, first, size)}
                ],
            )
            for profile, (number, multiprocessors, size, firsts) in PROFILES.items()
            for first in firsts
        ]

    sets = [{"name": f"gpu-{gpu}-counter-set", "counters": counters(98, 0, 8)} for gpu in range(count)]
    if counters_beside_devices:
        return [{"driver": GPU, "sharedCounters": [sets[gpu]], "devices": partitions(gpu)} for gpu in range(count)]
    return [
        {"driver": GPU, "sharedCounters": sets},
        *({"driver": GPU, "devices": partitions(gpu)} for gpu in range(count)),
    ]


def shared_gpus(count):
    def capacity(whole, step):
        return {"value": whole, "requestPolicy": {"default": whole, "validRange": {"min": step, "step": step}}}

    room = {"memory": capacity("80Gi", "1Gi"), "compute": capacity("100", "1")}
    return [
        {
            "driver": EXAMPLE,
            "devices": [
                device(f"gpu-{i}", {"index": i}, allowMultipleAllocations=True, capacity=room) for i in range(count)
            ],
        }
    ]


def nics():
    """The first lacks attributes of the second."""
    return [
        {
            "driver": NIC,
            "devices": [
                device("eth0", {"dra.net/mtu": 1460}),
                device("gpu2rdma0", {"dra.net/mtu": 8896, "dra.net/rdma": True, PCIE_ROOT: "pci0000:61"}),
            ],
        }
    ]


def compute_domain():
    return [
        {"driver": DOMAIN, "devices": [device(f"{kind}-0", {"type": kind, "id": 0}) for kind in ("daemon", "channel")]}
    ]


def want(device_class=GPU, *expressions, **fields):
    return {"deviceClassName": device_class, "selectors": selectors(*expressions), **fields}


def partition(profile, **fields):
    return want(MIG, f"device.attributes['{GPU}'].profile == '{profile}'", **fields)


def claim_spec(*wanted, **fields):
    """The requests are called r0, r1 and so on. A list stands for firstAvailable."""

    def request(one):
        return (
            {"firstAvailable": [{"name": f"a{i}", **each} for i, each in enumerate(one)]}
            if isinstance(one, list)
            else {"exactly": one}
        )

    return {"devices": {"requests": [{"name": f"r{i}", **request(one)} for i, one in enumerate(wanted)], **fields}}
