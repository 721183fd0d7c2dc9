stowage_script_test(stowage_devices_it devices_test.py LABEL integration TIMEOUT 600 SECONDS 110
  PROGRAMS stowage-scheduler)
