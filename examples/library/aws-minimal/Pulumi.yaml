name: aws-minimal
description: A deployment on AWS with one warehouse and one service
runtime: python
